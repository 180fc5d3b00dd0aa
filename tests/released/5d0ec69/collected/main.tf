resource "kafka_topic" "refunds" {
  replication_factor = 1
}
