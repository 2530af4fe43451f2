package released

import (
	"regexp"

	"github.com/prometheus/client_golang/prometheus"
)

// Metrics returns the names of Guantong's own metrics in a registry, with their labels.
func Metrics(reg *prometheus.Registry) (list []string) {
	described := make(chan *prometheus.Desc)
	go func() {
		reg.Describe(described)
		close(described)
	}()
	// A Desc shows its name and labels only as text:
	// Desc{fqName: "guantong_x", …, variableLabels: {a,b}} gives guantong_x{a,b}.
	name := regexp.MustCompile(`fqName: "(guantong_\w+)".*variableLabels: (\{.*?\})`)
	for d := range described {
		if m := name.FindStringSubmatch(d.String()); m != nil {
			list = append(list, m[1]+m[2])
		}
	}
	return list
}
