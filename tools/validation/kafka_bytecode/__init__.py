"""Coverage and mutation of Kafka's classes under the swarm of the Kafka engine."""
