package identity

import "github.com/guantong-net/guantong/fusion"

// Telephone is the account by which an extension logs in.
type Telephone struct {
	Unit      fusion.Number
	User      string // the SIP user name
	Name      string
	HA1MD5    string // hex of MD5(user:realm:password); empty: this extension is asked for SHA-256
	HA1SHA256 string // hex of SHA-256(user:realm:password); empty: it can't use SHA-256
	Class     string // class of service
	VAD       bool   // voice activation instead of a talk key
}
