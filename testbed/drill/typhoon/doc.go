// Package typhoon simulates the island county 嵊泗 in a typhoon. Its satellite link has failed, and for eight
// hours only shortwave, Beidou and satellite phones are left. The scenario has two complete relays with their
// sites' state, the real bearers, and emulated devices: two shortwave modems on a fading channel, Beidou
// terminals that enforce their cards' period, and satellite phones.
//
// The scenario is this package's test, because hours pass in seconds only in a bubble of testing/synctest. The
// same seed gives the same weather. The drill typhoon runs the test and reads its Report.
package typhoon
