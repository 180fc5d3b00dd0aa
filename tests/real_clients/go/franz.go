package main

import (
	"context"
	"log"

	"github.com/twmb/franz-go/pkg/kgo"
)

func runFranz() {
	options := []kgo.Opt{
		kgo.SeedBrokers(brokers...), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic),
		kgo.ConsumeStartOffset(kgo.NewOffset().AtStart()),
	}
	if required, found := map[string]kgo.Acks{"0": kgo.NoAck(), "1": kgo.LeaderAck()}[acks]; found {
		options = append(options, kgo.RequiredAcks(required), kgo.DisableIdempotentWrite())
	}
	codecs := map[string]kgo.CompressionCodec{
		"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(),
		"lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
	}
	if codec, found := codecs[compression]; found {
		options = append(options, kgo.ProducerBatchCompression(codec))
	}
	client, err := kgo.NewClient(options...)
	check(err)
	defer client.Close()
	go readFranz(client)
	forEachRecord(func(key, value string, headers [][]string) {
		record := &kgo.Record{Topic: topic, Key: []byte(key), Value: []byte(value)}
		for _, pair := range headers {
			record.Headers = append(record.Headers, kgo.RecordHeader{Key: pair[0], Value: []byte(pair[1])})
		}
		client.Produce(context.Background(), record, func(_ *kgo.Record, err error) { sayAnswer(key, err) })
	})
}

func readFranz(client *kgo.Client) {
	for {
		fetches := client.PollFetches(context.Background())
		if fetches.IsClientClosed() {
			return
		}
		fetches.EachError(func(_ string, _ int32, err error) { log.Print(err) })
		fetches.EachRecord(func(record *kgo.Record) {
			var headers []string
			for _, header := range record.Headers {
				headers = append(headers, header.Key+"="+string(header.Value))
			}
			sayRead(record.Key, record.Value, headers, record.Partition)
		})
	}
}
