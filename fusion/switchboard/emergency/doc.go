// Package emergency recognises emergency numbers among the digits that people dial. They always lead to the
// emergency services, even if a unit, group, position or class of service has the same digits.
//
// The switchboard, the API and the telephone gateway use the same Plan. Clients get it as a table.
package emergency
