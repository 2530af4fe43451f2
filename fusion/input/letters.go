package input

import "regexp"

type rule struct {
	from *regexp.Regexp
	to   string
}

func rules(pairs ...string) (out []rule) {
	for i := 0; i < len(pairs); i += 2 {
		out = append(out, rule{regexp.MustCompile(pairs[i]), pairs[i+1]})
	}
	return out
}

// notation reduces the words and marks around coordinates to single letters: N, S, E and W, A for "latitude",
// O for "longitude", and d, m and s. It removes everything else. The rules apply in this order.
// clients/console/src/input/letters.ts has the same rules.
var notation = rules(
	// Text around the coordinates: systems, headings, heights.
	`(?i)^geo:([^?;]*).*$`, `$1`, // geo:28.4,120.7;u=5 → 28.4,120.7
	// Beidou, coordinates, location, fix, place, "longitude and latitude".
	`(?i)wgs ?-?84|cgcs ?2000|gps|point|北斗|坐标|位置|定位|地点|经纬度?|[xy] ?[:=]`, ` `,
	// Altitude, elevation, height, accuracy or error, with all that follows.
	`(?i)[,; ]*(海拔|高程|高度|精度|误差|altitude|±).*$`, ``,
	`(?i)"([a-z]+)"`, `$1`, // "lat" → lat
	`^(["'])(.*)["']$`, `$2`, // quotes around the whole text
	// Labels: north and south latitude, east and west longitude, then plain latitude and longitude.
	`北纬`, `N`, `南纬`, `S`, `东经`, `E`, `西经`, `W`,
	`(?i)lat(itude)?|纬度?`, `A`,
	`(?i)lon(g(itude)?)?|lng|经度?`, `O`,
	// Units (degree, second, minute), then bare directions.
	`deg|[°度]`, `d`, `''|["秒]`, `s`, `['分]`, `m`,
	`[北n]`, `N`, `南`, `S`, `[东e]`, `E`, `[西w]`, `W`,
	// Labels that repeat the direction: "A: N28.4" and "A28.4N" both become "N28.4".
	`[AN][ :=()]*N`, `N`, `[AS][ :=()]*S`, `S`, `[OE][ :=()]*E`, `E`, `[OW][ :=()]*W`, `W`,
	`A([^NSEWAO]+)([NS])`, `$2$1`, `O([^NSEWAO]+)([EW])`, `$2$1`,
	// Punctuation around them, and words as in "在…附近" (near …).
	` +`, ` `, `^[ ,;:=.()\[\]{}&]+|[ ,;:=.()\[\]{}&/]+$`, ``,
	`^[^NSEWAO\d+-]+([NSEWAO]|[+-]?\d+[.d])`, `$1`, `(\.\d+|[NSEWAOdms])[^NSEWAOdms\d]+$`, `$1`,
	// Two numbers with only a dot or dash between them, and a height as a third number.
	`^([+-]?\d+\.\d+)( - |[.~-]| ?[&和] ?)(\d+\.\d+)$`, `$1,$3`, // 28.4-120.7 → 28.4,120.7
	`^([+-]\d+\.\d+)([+-]\d+\.\d+)$`, `$1,$2`, // +28.4+120.7 → +28.4,+120.7
	`^([^,;]*\.\d+[^,;]*[,;][^,;]*\.\d+)[,;] ?-?\d+(\.\d+)?$`, `$1`, // 28.4,120.7,35 → 28.4,120.7
)

func applyNotation(text string) string {
	text = Plain(text)
	for _, r := range notation {
		text = r.from.ReplaceAllString(text, r.to)
	}
	return text
}
