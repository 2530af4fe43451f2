package summary

// Summary describes the content of a map, so that a person can check it.
type Summary struct {
	Points  int `json:"points"`            // how many the map has
	Lines   int `json:"lines"`             // how many the map has
	Areas   int `json:"areas"`             // how many the map has
	Named   int `json:"named"`             // objects with a name
	Skipped int `json:"skipped,omitempty"` // points and objects that can't be drawn
	// SkippedNames are the first 100 names of objects that can't be drawn.
	SkippedNames []string `json:"skipped_names,omitempty"`
	// Some are a few of the map's names, and Folders a few of its folders.
	Some    []string `json:"some,omitempty"`
	Folders []string `json:"folders,omitempty"` // the names of its folders
	// South, West, North and East are the edges of the map.
	South float64 `json:"south"`
	West  float64 `json:"west"`           // degrees
	North float64 `json:"north"`          // degrees
	East  float64 `json:"east"`           // degrees
	Near  *City   `json:"near,omitempty"` // the nearest city
	// Projection is the detected projection, such as "CGCS2000 120°". Datum is set if positions may be up to
	// 150 m off because of the map's datum.
	Projection string `json:"projection"`
	Datum      string `json:"datum,omitempty"`
	Metres     bool   `json:"metres,omitempty"` // its coordinates are in metres
	// Within is the greatest distance in metres by which lines were moved to simplify them. Unnamed is the
	// number of points whose names were left out.
	Within  float64 `json:"within,omitempty"`
	Unnamed int     `json:"unnamed,omitempty"`
	// Corrected counts the objects that the file marks as GCJ-02 or BD-09. They were moved to their true places.
	Corrected int `json:"corrected,omitempty"`
	// These parts of the file are left out: rows marked as deleted, pictures, and links to other files.
	Deleted  int `json:"deleted,omitempty"`
	Pictures int `json:"pictures,omitempty"` // images that are left out
	Links    int `json:"links,omitempty"`    // links that are left out
	// Unread names an archive's files that may hold objects and weren't read, one a line.
	Unread string `json:"unread,omitempty"`
}

// City is the city nearest to the middle of a map. Bearing is the direction from the city to the map, in
// degrees from north.
type City struct {
	Name    string  `json:"name"`    // the city's name
	Metres  float64 `json:"metres"`  // its distance from the map
	Bearing float64 `json:"bearing"` // degrees from north
}
