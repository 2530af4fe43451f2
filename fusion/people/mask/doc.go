// Package mask hides the middle of mobile numbers and of ID cards' numbers: 139****0001, 331***********1234. The API,
// exports and partners' pictures use it on whole texts and documents, so that no field can be forgotten. A masked text
// keeps its length in octets.
package mask
