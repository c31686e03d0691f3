package recorder

import (
	"context"
	"errors"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/metric"
)

// prefix begins the name of every metric. The names have the form of Prometheus, so that they are the same by OTLP.
const prefix = "gendac_"

// observed are the metrics that are read at a scrape. Those that end in _total are counters, the others gauges.
var observed = map[string]string{
	"leader":                               "1 if this member leads.",
	"has_leader":                           "1 if this member knows a leader.",
	"leader_changes_total":                 "Terms in which this member has come to know a leader.",
	"term":                                 "The term of the election.",
	"voters":                               "Members that vote.",
	"quorum_spare":                         "Voters that may still be lost before the majority is. From the leader.",
	"peer_up":                              "1 if a member of the specification is up. From the leader.",
	"peer_lag_entries":                     "Committed entries of the log that a linked member lacks. From the leader.",
	"peer_clock_skew_seconds":              "How far the wall clock of a member is ahead of the leader's, at least. From the leader.",
	"alarm":                                "Alarms that are raised.",
	"paused":                               "Pauses that hold. From the leader.",
	"fsync_pending_seconds":                "For how long the write to the disk has been under way; 0 if none is.",
	"dict_bytes":                           "The size of the dictionary.",
	"dict_limit_bytes":                     "The size at which the dictionary refuses the writes of applications.",
	"lease_seconds":                        "The length of a lease.",
	"lease_margin_seconds":                 "The least that was left of this member's lease in the last minute.",
	"lease_lost_total":                     "Leases of this member that have ended.",
	"scheduler_delay_seconds":              "How long a goroutine of the member's process waits for a processor.",
	"calls_skipped_total":                  "Calls to applications that were skipped under a lasting overload.",
	"waiting_bytes":                        "The size of the messages that wait for applications, and in routers.",
	"waiting_limit_bytes":                  "The budget of those messages, of which one instance or router gets three quarters at most.",
	"messages_refused_total":               "Calls and messages to applications that have found no room in that budget.",
	"loop_stall_seconds":                   "The longest that the member's loop kept a probe waiting in the last minute.",
	"group_units":                          "Units that the specification gives a group.",
	"group_active":                         "Units for which this member is active.",
	"group_standby":                        "Units for which this member stands by.",
	"group_epoch":                          "The highest epoch of a group's units.",
	"restarts_total":                       "Instances that this member has started again in place.",
	"unit_active":                          "1 if this member is active for a unit, 0 if it stands by.",
	"unit_epoch":                           "The epoch under which this member holds its role for a unit.",
	"entities_live":                        "Entities whose actor runs on this member.",
	"entities_queued":                      "Messages that wait for an entity.",
	"entities_overdue":                     "Durable messages that were over a second late, or without a delay and not handled, at the latest scan.",
	"entity_ids_last_seconds":              "The age up to which a group has all its request ids.",
	"entity_activations_total":             "Actors of entities that this member has started.",
	"entity_outcomes_total":                "Calls, casts and attempts at durable messages that have ended on this member.",
	"admin_requests_total":                 "Requests that the admin API has answered.",
	"discovery_last_contact_seconds":       "For how long discovery has not reached its source; 0 while it does.",
	"certificate_expiry_timestamp_seconds": "When a certificate ends, in seconds since 1970.",
	"frames_dropped_total":                 "Frames that this member has received and not handled.",
	"connections_refused_total":            "Greetings and questions that this member has turned away at the members' port.",
	"connections_failed_total":             "Connections to other members that could not be made.",
}

// The bounds of the buckets, in seconds.
var (
	writeBuckets    = []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, 1, 5}
	callBuckets     = []float64{.0001, .0005, .001, .0025, .005, .01, .025, .1, .25, 1, 5}
	failoverBuckets = []float64{.001, .0025, .005, .01, .025, .1, .25, 1, 1.5, 2.5, 10, 60}
)

type instruments struct {
	meter                        metric.Meter
	cluster, member              string
	observed                     map[string]metric.Float64Observable
	failovers                    metric.Int64Counter
	commit, fsync, stage, outage metric.Float64Histogram
	entityCall, entityStage      metric.Float64Histogram
}

func newInstruments(meter metric.Meter, cluster, member string) (*instruments, error) {
	in := &instruments{meter: meter, cluster: cluster, member: member, observed: map[string]metric.Float64Observable{}}
	var errs []error
	var err error
	for name, help := range observed {
		if strings.HasSuffix(name, "_total") {
			in.observed[name], err = meter.Float64ObservableCounter(prefix+name, metric.WithDescription(help))
		} else {
			in.observed[name], err = meter.Float64ObservableGauge(prefix+name, metric.WithDescription(help))
		}
		errs = append(errs, err)
	}
	histogram := func(name, help string, buckets []float64) metric.Float64Histogram {
		h, err := meter.Float64Histogram(prefix+name, metric.WithDescription(help), metric.WithExplicitBucketBoundaries(buckets...))
		errs = append(errs, err)
		return h
	}
	in.commit = histogram("commit_seconds", "How long this member's writes to the dictionary took, until they were applied or had failed.", writeBuckets)
	in.fsync = histogram("fsync_seconds", "How long writes of the log to the disk took.", writeBuckets)
	in.stage = histogram("failover_stage_seconds", "How long the stages of the failovers took that this member led.", failoverBuckets)
	in.outage = histogram("outage_seconds", "For how long units stood still in the failovers that this member led.", failoverBuckets)
	in.entityCall = histogram("entity_call_seconds", "How long calls to entities took on this member, from their queue to their answer.", callBuckets)
	in.entityStage = histogram("entity_stage_seconds", "How long the stages of messages to entities took on this member.", callBuckets)
	in.failovers, err = meter.Int64Counter(prefix+"failovers_total", metric.WithDescription("Units that ran again under a new epoch while this member led."))
	if err := errors.Join(append(errs, err)...); err != nil {
		return nil, err
	}
	// Prometheus sees no increase in a series that begins at one.
	for _, kind := range kinds {
		for _, cause := range []string{causeDead, causeSilent, causeLeft, causeStopped, causePlanned} {
			in.failovers.Add(context.Background(), 0, in.labels("kind", kind, "cause", cause))
		}
	}
	return in, nil
}

// labels returns those of the member, and further ones: name, value, name, value.
func (in *instruments) labels(pairs ...string) metric.MeasurementOption {
	all := append(make([]attribute.KeyValue, 0, 2+len(pairs)/2), attribute.String("cluster", in.cluster), attribute.String("member", in.member))
	for i := 0; i < len(pairs); i += 2 {
		all = append(all, attribute.String(pairs[i], pairs[i+1]))
	}
	return metric.WithAttributeSet(attribute.NewSet(all...))
}

// A reporter takes the value of one series of an observed metric.
type reporter func(name string, value float64, labels ...string)

// register has the provider call collect at each scrape.
func (in *instruments) register(collect func(reporter)) (metric.Registration, error) {
	var all []metric.Observable
	for _, instrument := range in.observed {
		all = append(all, instrument)
	}
	return in.meter.RegisterCallback(func(_ context.Context, o metric.Observer) error {
		collect(func(name string, value float64, labels ...string) {
			o.ObserveFloat64(in.observed[name], value, in.labels(labels...))
		})
		return nil
	}, all...)
}

func (in *instruments) count(f *failover) {
	ctx := context.Background()
	in.failovers.Add(ctx, 1, in.labels("kind", f.kind, "cause", f.cause))
	in.outage.Record(ctx, f.ended().Sub(f.began()).Seconds(), in.labels("kind", f.kind))
	for _, s := range f.stages {
		in.stage.Record(ctx, s.to.Sub(s.from).Seconds(), in.labels("stage", s.name))
	}
}
