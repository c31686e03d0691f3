// Package export sets up the OpenTelemetry SDK for a member: /metrics for Prometheus, and OTLP over HTTP. Call [Start] in main, set
// node.Config.Telemetry to [Exporter.Providers], and call [Exporter.Close] after the member has stopped.
//
// It sets no global provider. A program that has providers of its own does not need it. See docs/operate/observability.md.
package export

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlpmetric/otlpmetrichttp"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	otelprom "go.opentelemetry.io/otel/exporters/prometheus"
	"go.opentelemetry.io/otel/sdk/metric"
	"go.opentelemetry.io/otel/sdk/metric/exemplar"
	"go.opentelemetry.io/otel/sdk/resource"
	"go.opentelemetry.io/otel/sdk/trace"

	"github.com/gendac/gendac/cluster/internal/links/descriptors"
	"github.com/gendac/gendac/cluster/telemetry"
)

// The bounds of the listener of /metrics.
const (
	maxConnections = 32
	maxScrapes     = 4 // at once
	maxHeaders     = 8 << 10
	readTimeout    = 5 * time.Second // for a request, and between two
	writeTimeout   = 10 * time.Second
)

// A Config says where metrics and traces go. What is empty is off. The variables OTEL_* of OpenTelemetry set the rest: headers,
// certificates, intervals, sampling.
type Config struct {
	Cluster, Member string // name the sender for OTLP, as service.namespace and service.instance.id
	Listen          string // host:port of /metrics, which is plain HTTP for whoever reaches it
	MetricsURL      string // of an OTLP receiver; without a path, /v1/metrics is added
	TracesURL       string // likewise, with /v1/traces
}

// An Error says which field of a Config is malformed.
type Error struct{ Field, Value, Problem string }

func (e *Error) Error() string { return fmt.Sprintf("export: %s: %q: %s", e.Field, e.Value, e.Problem) }

// An Exporter serves and sends what a member records.
type Exporter struct {
	providers telemetry.Config
	addr      string
	ends      []func(context.Context) error
}

// Start begins to serve and to send. It waits for no receiver: a failed export goes to the handler of otel.SetErrorHandler. The error is
// an *Error, or wraps that of net.Listen.
func Start(cfg Config) (*Exporter, error) {
	sender, err := resource.New(context.Background(), resource.WithAttributes(
		attribute.String("service.name", "gendac"), attribute.String("service.namespace", cfg.Cluster), attribute.String("service.instance.id", cfg.Member),
	), resource.WithFromEnv())
	if errors.Is(err, resource.ErrPartialResource) { // such as a trailing comma: the other attributes are there
		otel.Handle(fmt.Errorf("export: OTEL_RESOURCE_ATTRIBUTES: %w", err))
	} else if err != nil {
		return nil, fmt.Errorf("export: OTEL_RESOURCE_ATTRIBUTES: %w", err)
	}
	e := &Exporter{}
	if err = e.traces(cfg, sender); err == nil {
		err = e.metrics(cfg, sender)
	}
	if err != nil {
		_ = e.Close(context.Background()) // there is nothing to send yet
		return nil, err
	}
	return e, nil
}

// Providers returns the value for node.Config.Telemetry.
func (e *Exporter) Providers() telemetry.Config { return e.providers }

// Addr is the address of /metrics, with the port that was picked; empty without Config.Listen.
func (e *Exporter) Addr() string { return e.addr }

// Close sends what is left until ctx ends, and stops serving. Call it once, after the member has ended. The error says what was not sent.
func (e *Exporter) Close(ctx context.Context) error {
	var errs []error
	for _, end := range e.ends {
		errs = append(errs, end(ctx))
	}
	return errors.Join(errs...)
}

func (e *Exporter) traces(cfg Config, sender *resource.Resource) error {
	if cfg.TracesURL == "" {
		return nil
	}
	to, err := endpoint("TracesURL", cfg.TracesURL, "/v1/traces")
	if err != nil {
		return err
	}
	client, err := otlptracehttp.New(context.Background(), otlptracehttp.WithEndpointURL(to))
	if err != nil {
		return fmt.Errorf("export: traces: %w", err)
	}
	provider := trace.NewTracerProvider(trace.WithResource(sender), trace.WithBatcher(client))
	e.providers.TracerProvider, e.ends = provider, append(e.ends, provider.Shutdown)
	return nil
}

func (e *Exporter) metrics(cfg Config, sender *resource.Resource) error {
	if cfg.Listen == "" && cfg.MetricsURL == "" {
		return nil
	}
	// A member bounds its series itself. The SDK's bound would merge those of single units into one.
	options := []metric.Option{metric.WithResource(sender), metric.WithCardinalityLimit(0), metric.WithExemplarFilter(exemplar.AlwaysOffFilter)}
	registry := prometheus.NewRegistry()
	if cfg.Listen != "" {
		reader, err := otelprom.New(otelprom.WithRegisterer(registry), otelprom.WithoutScopeInfo(), otelprom.WithoutTargetInfo())
		if err != nil {
			return fmt.Errorf("export: /metrics: %w", err)
		}
		registry.MustRegister(collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
		if err := e.serve(cfg.Listen, registry); err != nil {
			return err
		}
		options = append(options, metric.WithReader(reader))
	}
	if cfg.MetricsURL != "" {
		to, err := endpoint("MetricsURL", cfg.MetricsURL, "/v1/metrics")
		if err != nil {
			return err
		}
		client, err := otlpmetrichttp.New(context.Background(), otlpmetrichttp.WithEndpointURL(to))
		if err != nil {
			return fmt.Errorf("export: metrics: %w", err)
		}
		options = append(options, metric.WithReader(metric.NewPeriodicReader(client)))
	}
	provider := metric.NewMeterProvider(options...)
	e.providers.MeterProvider, e.ends = provider, append(e.ends, provider.Shutdown)
	return nil
}

func (e *Exporter) serve(addr string, registry *prometheus.Registry) error {
	if _, _, err := net.SplitHostPort(addr); err != nil {
		return &Error{"Listen", addr, "want HOST:PORT, or :PORT for all addresses"}
	}
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		return fmt.Errorf("export: /metrics needs another address: %w", err)
	}
	mux := http.NewServeMux()
	// A compressor would take a megabyte of memory to save some kilobytes.
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{DisableCompression: true, MaxRequestsInFlight: maxScrapes}))
	server := &http.Server{Handler: mux, ReadTimeout: readTimeout, WriteTimeout: writeTimeout, MaxHeaderBytes: maxHeaders}
	served := make(chan struct{})
	go func() {
		defer close(served)
		_ = server.Serve(descriptors.Latest(listener, maxConnections)) // always ErrServerClosed
	}()
	e.addr, e.ends = listener.Addr().String(), append(e.ends, func(context.Context) error {
		err := server.Close()
		<-served
		return err
	})
	return nil
}

// endpoint checks a URL, which the SDK would replace by its default without an error.
func endpoint(field, text, path string) (string, error) {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return "", &Error{field, text, "want a URL such as http://localhost:4318"}
	}
	if u.Path == "" || u.Path == "/" {
		u.Path = path
	}
	return u.String(), nil
}
