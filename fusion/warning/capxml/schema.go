package capxml

import "encoding/xml"

// These types have the elements that Write uses, in the order of the CAP 1.2 schema.

type alertXML struct {
	XMLName     xml.Name  `xml:"urn:oasis:names:tc:emergency:cap:1.2 alert"`
	Identifier  string    `xml:"identifier"`
	Sender      string    `xml:"sender"`
	Sent        string    `xml:"sent"`
	Status      string    `xml:"status"`
	MsgType     string    `xml:"msgType"`
	Scope       string    `xml:"scope"`
	Restriction string    `xml:"restriction,omitempty"`
	Addresses   string    `xml:"addresses,omitempty"`
	Note        string    `xml:"note,omitempty"`
	References  string    `xml:"references,omitempty"`
	Infos       []infoXML `xml:"info"`
}

type infoXML struct {
	Language    string     `xml:"language,omitempty"`
	Categories  []string   `xml:"category"`
	Event       string     `xml:"event"`
	Responses   []string   `xml:"responseType"`
	Urgency     string     `xml:"urgency"`
	Severity    string     `xml:"severity"`
	Certainty   string     `xml:"certainty"`
	EventCodes  []valueXML `xml:"eventCode"`
	Effective   string     `xml:"effective,omitempty"`
	Onset       string     `xml:"onset,omitempty"`
	Expires     string     `xml:"expires,omitempty"`
	SenderName  string     `xml:"senderName,omitempty"`
	Headline    string     `xml:"headline,omitempty"`
	Description string     `xml:"description,omitempty"`
	Instruction string     `xml:"instruction,omitempty"`
	Web         string     `xml:"web,omitempty"`
	Parameters  []valueXML `xml:"parameter"`
	Areas       []areaXML  `xml:"area"`
}

type areaXML struct {
	Description string     `xml:"areaDesc"`
	Polygons    []string   `xml:"polygon"`
	Circles     []string   `xml:"circle"`
	Geocodes    []valueXML `xml:"geocode"`
}

type valueXML struct {
	Name  string `xml:"valueName"`
	Value string `xml:"value"`
}
