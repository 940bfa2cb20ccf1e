"""The parts of tools/validation/client_stalls."""
