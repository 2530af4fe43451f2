import { plain } from './text'

/**
 * Reduces the notation around coordinates to single letters: N, S, E, W, A for "latitude", O for "longitude",
 * and d, m, s for degrees, minutes, seconds. Other additions are removed. The rules apply in this order;
 * fusion/input/letters.go has the same ones.
 */
const notation: [RegExp, string][] = [
  // A geo URI: "geo:28.4,121.3;u=10" becomes "28.4,121.3".
  [/^geo:([^?;]*).*$/gi, '$1'],
  // Names of systems, and headings such as 坐标 (coordinates) or 位置 (location).
  [/wgs ?-?84|cgcs ?2000|gps|point|北斗|坐标|位置|定位|地点|经纬度?|[xy] ?[:=]/gi, ' '],
  // Everything from a height (海拔, 高程, 高度) or an accuracy (精度, 误差) on.
  [/[,; ]*(海拔|高程|高度|精度|误差|altitude|±).*$/gi, ''],
  // Quotes around a JSON key, or around the whole text.
  [/"([a-z]+)"/gi, '$1'],
  [/^(["'])(.*)["']$/g, '$2'],
  // Labels: 纬 is latitude and 经 longitude; 北, 南, 东, 西 are north, south, east, west.
  [/北纬/g, 'N'], [/南纬/g, 'S'], [/东经/g, 'E'], [/西经/g, 'W'],
  [/lat(itude)?|纬度?/gi, 'A'],
  [/lon(g(itude)?)?|lng|经度?/gi, 'O'],
  // Units (度 degrees, 分 minutes, 秒 seconds), then the remaining compass points.
  [/deg|[°度]/g, 'd'], [/''|["秒]/g, 's'], [/['分]/g, 'm'],
  [/[北n]/g, 'N'], [/南/g, 'S'], [/[东e]/g, 'E'], [/[西w]/g, 'W'],
  // Repeated labels: "A:N28.4" and "A28.4N" both become "N28.4".
  [/[AN][ :=()]*N/g, 'N'], [/[AS][ :=()]*S/g, 'S'], [/[OE][ :=()]*E/g, 'E'], [/[OW][ :=()]*W/g, 'W'],
  [/A([^NSEWAO]+)([NS])/g, '$2$1'], [/O([^NSEWAO]+)([EW])/g, '$2$1'],
  // Punctuation around the coordinates, and words such as "在…附近" (near …).
  [/ +/g, ' '], [/^[ ,;:=.()[\]{}&]+|[ ,;:=.()[\]{}&/]+$/g, ''],
  [/^[^NSEWAO\d+-]+([NSEWAO]|[+-]?\d+[.d])/g, '$1'], [/(\.\d+|[NSEWAOdms])[^NSEWAOdms\d]+$/g, '$1'],
  // Other separators become a comma: "28.4-121.3", "28.4和121.3" (and), "+28.4+121.3".
  [/^([+-]?\d+\.\d+)( - |[.~-]| ?[&和] ?)(\d+\.\d+)$/g, '$1,$3'],
  [/^([+-]\d+\.\d+)([+-]\d+\.\d+)$/g, '$1,$2'],
  // A third number is a height, and is dropped: "28.4,121.3,15".
  [/^([^,;]*\.\d+[^,;]*[,;][^,;]*\.\d+)[,;] ?-?\d+(\.\d+)?$/g, '$1'],
]

export const letters = (text: string): string => notation.reduce((t, [from, to]) => t.replace(from, to), plain(text))
