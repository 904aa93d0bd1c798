# Transactions move amounts between the accounts of a group, and audits check the group's total. The accounts are reset
# before the operations begin. A checker can judge the history.
kind: transfer
groups: 50
groupSize: 4
audits: 0.3
