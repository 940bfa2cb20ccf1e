"""Reproductions of Kafka bugs on ordinary Kafka processes; see reproduce.py."""
