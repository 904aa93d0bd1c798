"""The parts of test_patient_model.py."""
