// Package cot reads and writes Cursor-on-Target events in XML, the language of TAK apps. Package tak uses it.
package cot
