"""The parts of tools/documents, which runs the examples of the manual and draws its pictures."""
