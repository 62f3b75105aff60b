"""The parts of gen_api.py."""
