package driver

// Told is the configuration, in GENDAC_CONFIG, with which the member calls a driver's periodic probe.
type Told struct {
	Reload *Reload `json:"gendac_reload"` // nil: this call is told nothing
}

// Reload has the latest values of what a server takes over while it runs.
type Reload struct {
	Settings map[string]string `json:"settings"`
	HBA      []string          `json:"hba"`
}
