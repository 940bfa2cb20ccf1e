"""Starts, controls and observes real Kafka and ZooKeeper processes; see tools/real_cluster/README.md."""
