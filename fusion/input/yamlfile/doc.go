// Package yamlfile reads YAML files as people type and save them: in the encodings of Windows, with Chinese
// punctuation, and with numbers that begin with a zero. An error names the line and says how to correct it.
package yamlfile
