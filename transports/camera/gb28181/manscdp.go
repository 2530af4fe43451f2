package gb28181

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
)

// Media types of bodies (GB/T 28181-2022 annexes A and B).
const (
	contentXML  = "Application/MANSCDP+xml"
	contentPlay = "Application/MANSRTSP"
	contentSDP  = "Application/SDP"
)

// message is any document of MANSCDP, the standard's XML control protocol (GB/T 28181-2022 annex A). All
// values are strings, since devices leave numbers empty or write text instead.
type message struct {
	XMLName  xml.Name `xml:""` // Query, Control, Notify or Response
	CmdType  string   `xml:"CmdType"`
	SN       string   `xml:"SN"`
	DeviceID ID       `xml:"DeviceID,omitempty"`

	Result     string `xml:"Result,omitempty"`
	Status     string `xml:"Status,omitempty"`
	Online     string `xml:"Online,omitempty"`
	NotifyType string `xml:"NotifyType,omitempty"` // MediaStatus: 121 is the end of a recording

	DeviceName   string `xml:"DeviceName,omitempty"` // DeviceInfo
	Manufacturer string `xml:"Manufacturer,omitempty"`
	Model        string `xml:"Model,omitempty"`
	Firmware     string `xml:"Firmware,omitempty"`
	Channel      string `xml:"Channel,omitempty"`

	Time      string `xml:"Time,omitempty"` // MobilePosition
	Longitude string `xml:"Longitude,omitempty"`
	Latitude  string `xml:"Latitude,omitempty"`
	Speed     string `xml:"Speed,omitempty"`
	Direction string `xml:"Direction,omitempty"`
	Altitude  string `xml:"Altitude,omitempty"`
	Interval  string `xml:"Interval,omitempty"`

	AlarmPriority    string `xml:"AlarmPriority,omitempty"`
	AlarmMethod      string `xml:"AlarmMethod,omitempty"`
	AlarmTime        string `xml:"AlarmTime,omitempty"`
	AlarmDescription string `xml:"AlarmDescription,omitempty"`
	StartPriority    string `xml:"StartAlarmPriority,omitempty"`
	EndPriority      string `xml:"EndAlarmPriority,omitempty"`

	SourceID ID     `xml:"SourceID,omitempty"` // Broadcast
	TargetID ID     `xml:"TargetID,omitempty"`
	PTZCmd   string `xml:"PTZCmd,omitempty"`
	IFrame   string `xml:"IFameCmd,omitempty"` // spelled like this in 2016; devices know no other name
	IFrame22 string `xml:"IFrameCmd,omitempty"`

	StartTime string `xml:"StartTime,omitempty"` // RecordInfo
	EndTime   string `xml:"EndTime,omitempty"`
	Secrecy   string `xml:"Secrecy,omitempty"`
	Type      string `xml:"Type,omitempty"`

	SumNum  string       `xml:"SumNum,omitempty"`
	Devices *deviceList  `xml:"DeviceList"`
	Records *recordList  `xml:"RecordList"`
	Presets *presetList  `xml:"PresetList"`
	Info    *messageInfo `xml:"Info"`
}

type messageInfo struct {
	PTZType   string `xml:"PTZType,omitempty"`
	AlarmType string `xml:"AlarmType,omitempty"`
	Priority  string `xml:"ControlPriority,omitempty"`
}

type deviceList struct {
	Num   string       `xml:"Num,attr"`
	Items []deviceItem `xml:"Item"`
}

// deviceItem is an entry of a catalogue (GB/T 28181-2022 §A.2.1.9).
type deviceItem struct {
	DeviceID     ID     `xml:"DeviceID"`
	Event        string `xml:"Event,omitempty"` // in a notification: ON, OFF, ADD, DEL, UPDATE, VLOST, DEFECT
	Name         string `xml:"Name"`
	Manufacturer string `xml:"Manufacturer"`
	Model        string `xml:"Model"`
	Owner        string `xml:"Owner"`
	CivilCode    string `xml:"CivilCode"`
	Address      string `xml:"Address"`
	Parental     string `xml:"Parental"`
	ParentID     string `xml:"ParentID"`
	SafetyWay    string `xml:"SafetyWay"`
	RegisterWay  string `xml:"RegisterWay"`
	Secrecy      string `xml:"Secrecy"`
	Status       string `xml:"Status"`
	Longitude    string `xml:"Longitude,omitempty"`
	Latitude     string `xml:"Latitude,omitempty"`
	CaptureTime  string `xml:"CaptureTime,omitempty"` // time of a position (2022)

	PTZType string       `xml:"PTZType,omitempty"` // some devices write it here instead of in Info
	Info    *messageInfo `xml:"Info"`
}

type recordList struct {
	Num   string       `xml:"Num,attr"`
	Items []recordItem `xml:"Item"`
}

type recordItem struct {
	DeviceID  ID     `xml:"DeviceID"`
	Name      string `xml:"Name"`
	FilePath  string `xml:"FilePath,omitempty"`
	StartTime string `xml:"StartTime"`
	EndTime   string `xml:"EndTime"`
	Secrecy   string `xml:"Secrecy"`
	Type      string `xml:"Type,omitempty"`
	FileSize  string `xml:"FileSize,omitempty"`
}

type presetList struct {
	Num   string       `xml:"Num,attr"`
	Items []presetItem `xml:"Item"`
}

type presetItem struct {
	PresetID   string `xml:"PresetID"`
	PresetName string `xml:"PresetName"`
}

var errNoMessage = errors.New("no MANSCDP document")

// decode reads a document and ignores the charset that it declares: valid UTF-8 is read as UTF-8, anything
// else as GB 18030, which includes GB 2312. wrongCharset reports that the declaration was wrong.
func decode(body []byte) (m message, wrongCharset bool, err error) {
	body = bytes.TrimPrefix(bytes.TrimSpace(body), []byte("\xef\xbb\xbf")) // byte order mark
	declaration := ""
	if bytes.HasPrefix(body, []byte("<?xml")) {
		head, rest, found := bytes.Cut(body, []byte("?>"))
		if !found {
			return m, false, errNoMessage
		}
		declaration, body = strings.ToUpper(string(head)), rest
	}
	if !utf8.Valid(body) {
		wrongCharset = strings.Contains(declaration, "UTF-8")
		text, _ := input.Text(body) // a broken character mustn't cost the whole document
		body = []byte(text)
	} else if strings.Contains(declaration, "GB") {
		wrongCharset = !isASCII(body)
	}
	d := xml.NewDecoder(bytes.NewReader(tidy(body)))
	d.Strict = false
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // it is UTF-8 by now
	err = d.Decode(&m)
	m.trim()
	if m.CmdType == "" {
		return m, wrongCharset, errors.Join(errNoMessage, err)
	}
	return m, wrongCharset, nil // the part before an error is used
}

func isASCII(b []byte) bool {
	for _, c := range b {
		if c >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// trim removes blanks around the values that we compare.
func (m *message) trim() {
	for _, s := range []*string{&m.CmdType, &m.SN, &m.Result, &m.Status, &m.NotifyType, &m.SumNum,
		&m.Longitude, &m.Latitude, &m.AlarmPriority, &m.AlarmMethod, &m.AlarmTime, &m.Time, &m.PTZCmd} {
		*s = strings.TrimSpace(*s)
	}
	for _, id := range []*ID{&m.DeviceID, &m.SourceID, &m.TargetID} {
		*id = ID(strings.TrimSpace(string(*id)))
	}
	if m.Devices != nil {
		for i := range m.Devices.Items {
			it := &m.Devices.Items[i]
			it.DeviceID = ID(strings.TrimSpace(string(it.DeviceID)))
			it.Status, it.ParentID, it.Name = strings.TrimSpace(it.Status), strings.TrimSpace(it.ParentID), strings.TrimSpace(it.Name)
		}
	}
}

// indented matches the space between two elements. Line feeds in values are escaped, so it doesn't match
// them.
var indented = regexp.MustCompile(`\n *`)

// encode writes a document in GB 18030, which devices of all ages can read. It puts each element on a line of
// its own, since some platforms look for the root element in the second line.
func encode(m message) ([]byte, error) {
	text, err := xml.MarshalIndent(m, "", " ")
	if err != nil {
		return nil, fmt.Errorf("MANSCDP: %w", err)
	}
	text = append(indented.ReplaceAll(text, []byte("\r\n")), "\r\n"...)
	if text, err = simplifiedchinese.GB18030.NewEncoder().Bytes(text); err != nil {
		return nil, fmt.Errorf("MANSCDP: %w", err)
	}
	return append([]byte("<?xml version=\"1.0\" encoding=\"GB2312\"?>\r\n"), text...), nil
}

func element(name string) xml.Name { return xml.Name{Local: name} }

// parseNumber reads a device's number, and reports whether it is valid and finite.
func parseNumber(s string) (float64, bool) {
	v, err := strconv.ParseFloat(strings.TrimSpace(s), 64)
	return v, err == nil && !math.IsNaN(v) && !math.IsInf(v, 0)
}

// timeLayout is the format of times: without a zone, in Beijing time (GB/T 28181-2016 §A.2.1).
const timeLayout = "2006-01-02T15:04:05"

// parseTime reads a time in any of the formats that devices use. The layouts also accept 9:5:3 for 09:05:03,
// and fractions of seconds.
func parseTime(s string) (time.Time, bool) {
	s = strings.TrimSpace(s)
	for _, layout := range []string{"2006-1-2T15:4:5", "2006-1-2 15:4:5", "2006-1-2T15:4:5Z07:00", "2006/1/2 15:4:5", "20060102T150405", "20060102150405"} {
		if t, err := time.ParseInLocation(layout, s, fusion.Beijing()); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

// parsePosition reads a position. It reports false for an invalid one and for 0, 0, which devices send
// without a fix.
func parsePosition(longitude, latitude string) (lat, lon float64, ok bool) {
	lon, lonOK := parseNumber(longitude)
	lat, latOK := parseNumber(latitude)
	hasFix := !input.NoFix(lat, lon)
	inRange := lat >= -90 && lat <= 90 && lon >= -180 && lon <= 180
	return lat, lon, lonOK && latOK && hasFix && inRange
}
