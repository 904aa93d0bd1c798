# The days of a medium radiology department, on the table of the local topology: patients are admitted, examinations
# ordered, scheduled, performed, reported and billed, and meanwhile their whereabouts recorded and everything looked up.
kind: ris-day
table: ris-patient-tracking
# Each patient visits once a day. Patients and their history are loaded first.
patients: 500
# Average per day: 50,000 in a year of 250 days.
studies: 200
# Per thirty days. Writes that the studies do not need record patient locations.
readsPerMonth: 20000000
writesPerMonth: 2000000
# At the natural rate (--rate natural) a day lasts 24 hours divided by this: 24 minutes.
compression: 60
# Worklists by status (GSI1) and by modality and time (GSI2). They need the table's two indexes.
worklists: false
