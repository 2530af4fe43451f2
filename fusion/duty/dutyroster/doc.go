// Package dutyroster says who is on duty by a site's rosters (值班表) and absences. Warnings, call lists and plans
// ask it whom to call.
//
// A post always has somebody to call: in a gap, the people of the nearest shifts hold it.
package dutyroster
