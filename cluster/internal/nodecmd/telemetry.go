package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/spf13/cobra"
	"go.opentelemetry.io/otel"

	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/telemetry/export"
)

// flushWithin is how long a member that has ended waits for a collector to take its last traces and metrics.
const flushWithin = 2 * time.Second

// telemetryFlags say where metrics and traces go.
type telemetryFlags struct {
	to      export.Config
	perUnit bool
}

func (f *telemetryFlags) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.to.Listen, "metrics", "", "HOST:PORT at which to serve /metrics for Prometheus: plain HTTP, for whoever reaches it")
	flags.BoolVar(&f.perUnit, "metrics-per-unit", false, "add two series for each unit for which this member is active or stands by")
	flags.StringVar(&f.to.MetricsURL, "otlp-metrics", "", "URL to which metrics are sent by OTLP over HTTP, such as http://localhost:4318")
	flags.StringVar(&f.to.TracesURL, "otlp-traces", "", "URL to which a trace of each failover is sent, likewise")
}

// start gives cfg its providers. Call flush when the member has ended.
func (f telemetryFlags) start(cfg *node.Config) (flush func(), err error) {
	if f.perUnit && f.to.Listen == "" && f.to.MetricsURL == "" {
		return nil, usage("node: --metrics-per-unit: give --metrics or --otlp-metrics too")
	}
	if f.to == (export.Config{}) {
		return func() {}, nil
	}
	f.to.Cluster, f.to.Member = cfg.Spec.Cluster, cfg.Name
	exporter, err := export.Start(f.to)
	if bad := (*export.Error)(nil); errors.As(err, &bad) {
		flag := map[string]string{"Listen": "metrics", "MetricsURL": "otlp-metrics", "TracesURL": "otlp-traces"}[bad.Field]
		return nil, usage("node: --%s %q: %s", flag, bad.Value, bad.Problem)
	} else if err != nil {
		return nil, fmt.Errorf("node: %w", err)
	}
	warn := func(err error) { cfg.Logger.Warn("telemetry is not exported", slog.Any("err", err)) }
	otel.SetErrorHandler(otel.ErrorHandlerFunc(warn))
	if addr := exporter.Addr(); addr != "" {
		cfg.Logger.Info("serving /metrics", slog.String("addr", addr))
	}
	cfg.Telemetry = exporter.Providers()
	cfg.Telemetry.PerUnit = f.perUnit
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), flushWithin)
		defer cancel()
		if err := exporter.Close(ctx); err != nil {
			warn(err)
		}
	}, nil
}
