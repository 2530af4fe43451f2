package typhoon

// Report is the result of a run.
type Report struct {
	Hours float64 `json:"hours"` // duration
	// Flash holds the delays of flash messages, in seconds from the sender to the other site, by the bearers
	// that worked: satphone (which loses a fifth of its short messages), beidou, shortwave, beside speech
	// (shortwave on a frequency on which people talk), and both (beidou and shortwave).
	Flash    map[string][]float64 `json:"flash"`
	Speech   float64              `json:"speech"` // share of the speech on that frequency that was heard
	Lost     int                  `json:"lost"`   // messages that did not arrive
	Unacked  int                  `json:"unacked"`
	Bulletin float64              `json:"bulletin"` // seconds for 2 kB by shortwave, with an outage
	Again    float64              `json:"again"`    // share of octets that were sent again because of the outage
	// Idle is the share of time in which the frequency was used although there was nothing to send.
	Idle      float64  `json:"idle"`
	IdleSent  int      `json:"idle_sent"` // Beidou messages in that time
	Explained []string `json:"explained"` // why messages took their bearer
	Broken    int      `json:"broken"`    // how often a Beidou card had to send before its interval was over
}

// These environment variables make this package's test report on the whole storm, with a given seed.
const (
	ReportFile = "GUANTONG_TYPHOON_REPORT"
	ReportSeed = "GUANTONG_TYPHOON_SEED"
)
