import { plain } from './text'

/**
 * Reduces the notation around coordinates to single letters: N, S, E, W, A for "latitude", O for "longitude",
 * and d, m, s. Other additions are removed. The rules apply in this order; fusion/input/letters.go has the
 * same ones.
 */
const notation: [RegExp, string][] = [
  // Names of systems, headings, heights.
  [/^geo:([^?;]*).*$/gi, '$1'],
  [/wgs ?-?84|cgcs ?2000|gps|point|北斗|坐标|位置|定位|地点|经纬度?|[xy] ?[:=]/gi, ' '],
  [/[,; ]*(海拔|高程|高度|精度|误差|altitude|±).*$/gi, ''],
  [/"([a-z]+)"/gi, '$1'],
  [/^(["'])(.*)["']$/g, '$2'],
  // Labels.
  [/北纬/g, 'N'], [/南纬/g, 'S'], [/东经/g, 'E'], [/西经/g, 'W'],
  [/lat(itude)?|纬度?/gi, 'A'],
  [/lon(g(itude)?)?|lng|经度?/gi, 'O'],
  // Units.
  [/deg|[°度]/g, 'd'], [/''|["秒]/g, 's'], [/['分]/g, 'm'],
  [/[北n]/g, 'N'], [/南/g, 'S'], [/[东e]/g, 'E'], [/[西w]/g, 'W'],
  // Repeated labels.
  [/[AN][ :=()]*N/g, 'N'], [/[AS][ :=()]*S/g, 'S'], [/[OE][ :=()]*E/g, 'E'], [/[OW][ :=()]*W/g, 'W'],
  [/A([^NSEWAO]+)([NS])/g, '$2$1'], [/O([^NSEWAO]+)([EW])/g, '$2$1'],
  // Punctuation around them, and words such as "在…附近".
  [/ +/g, ' '], [/^[ ,;:=.()[\]{}&]+|[ ,;:=.()[\]{}&/]+$/g, ''],
  [/^[^NSEWAO\d+-]+([NSEWAO]|[+-]?\d+[.d])/g, '$1'], [/(\.\d+|[NSEWAOdms])[^NSEWAOdms\d]+$/g, '$1'],
  // Two numbers separated only by a point or dash, and a height as the third number.
  [/^([+-]?\d+\.\d+)( - |[.~-]| ?[&和] ?)(\d+\.\d+)$/g, '$1,$3'],
  [/^([+-]\d+\.\d+)([+-]\d+\.\d+)$/g, '$1,$2'],
  [/^([^,;]*\.\d+[^,;]*[,;][^,;]*\.\d+)[,;] ?-?\d+(\.\d+)?$/g, '$1'],
]

export const letters = (text: string): string => notation.reduce((t, [from, to]) => t.replace(from, to), plain(text))
