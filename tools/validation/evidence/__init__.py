"""The results of the validation tools: how they are checked, saved and shown in the manual."""
