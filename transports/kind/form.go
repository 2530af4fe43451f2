package kind

import "github.com/guantong-net/guantong/fusion/duty/problem"

// Form lets an administrator set devices up on a page. A filled form becomes an entry of the configuration, and
// passes the same checks. Only the keys in Fields can be set so: leave out those that name a program or a file.
type Form struct {
	Title problem.Phrase
	Hint  problem.Phrase // stands above the fields
	// Key is the full key of the list that gets an entry, or of the section that is filled in. Empty: Kind.Key.
	Key string
	// Device is the name of a section's device. The entries of a list have the field "name".
	Device string
	// OneNode says that the device is plugged into one node. Otherwise each node has it.
	OneNode bool
	// Needs is the full key of a setting without which the device does nothing. It may be empty.
	Needs  string
	Fields []Field
}

// Field is one key of a Form. Its Go type says whether it is a text, a number, a switch, a list or a table. For a key
// "…_file" the page takes a secret, and the device gets the name of a file in memory.
type Field struct {
	Key     string // as in the file, with dots between the levels
	Label   problem.Phrase
	Hint    problem.Phrase
	Example string // stands in the empty field
	Input   Input
	Choices []Choice // if there are any, nothing else can be set
	Columns []Field  // of a list of structs
	// Announces is the key of a listening address. An empty field takes that address, and is refused if that names
	// no single host.
	Announces string

	Required bool
	Rare     bool // it is folded away at first
	// Harmless says that the text has no bearing on where a secret goes. If any other text or switch changes, the
	// secrets must be typed again.
	Harmless bool
}

// Input says what a field holds, if its type doesn't.
type Input string

// The inputs. A fusion.Number without one is a unit.
const (
	Group        Input = "group"
	Position     Input = "position"
	Certificates Input = "certificates" // in PEM, for a key "…_file"
	// For Recording and Playing the page offers the node's sound cards. The key gets ALSA's command for raw PCM:
	// 16 kHz, mono, signed 16 bit, little-endian.
	Recording Input = "recording"
	Playing   Input = "playing"
)

// Choice is a value of a field, or the beginning of one.
type Choice struct {
	Value string
	Label problem.Phrase
	Then  Ending
}

// Ending is what follows a Choice's value.
type Ending string

// The endings.
const (
	SerialPort Ending = "serial_port" // one of the node's
	HostPort   Ending = "host_port"
)

// Ask returns a field with its label in Chinese and English.
func Ask(key, zh, en string) Field { return Field{Key: key, Label: problem.Say(zh, en)} }

// Option returns a choice with its label in Chinese and English.
func Option(value, zh, en string) Choice { return Choice{Value: value, Label: problem.Say(zh, en)} }

// And returns the choice with an ending.
func (c Choice) And(e Ending) Choice { c.Then = e; return c }

// Say returns the field with a hint.
func (f Field) Say(zh, en string) Field { f.Hint = problem.Say(zh, en); return f }

// Like returns the field with an example.
func (f Field) Like(example string) Field { f.Example = example; return f }

// As returns the field with an input.
func (f Field) As(input Input) Field { f.Input = input; return f }

// OneOf returns the field with its choices.
func (f Field) OneOf(choices ...Choice) Field { f.Choices = choices; return f }

// Table returns the field with its columns.
func (f Field) Table(columns ...Field) Field { f.Columns = columns; return f }

// Must returns the field as a required one.
func (f Field) Must() Field { f.Required = true; return f }

// Seldom returns the field as a rare one.
func (f Field) Seldom() Field { f.Rare = true; return f }

// Aside returns the field as a harmless one.
func (f Field) Aside() Field { f.Harmless = true; return f }

// Announcing returns the field as the one that tells others of a listening address.
func (f Field) Announcing(key string) Field { f.Announces = key; return f }
