import encodeQR from 'qr'

/** The white edge that the standard asks for, in modules: without it many cameras find no code on a dark page. */
export const QUIET = 4

/** A QR code as one SVG path of its dark modules, and the length of its sides with the edge. */
export function qrPath(text: string): { path: string; size: number } {
  const rows = encodeQR(text, 'raw', { ecc: 'medium', border: QUIET })
  let path = ''
  rows.forEach((row, y) => {
    for (let x = 0; x < row.length; x++) {
      if (!row[x]) continue
      const from = x
      while (row[x + 1]) x++
      path += `M${from} ${y}h${x + 1 - from}v1H${from}z`
    }
  })
  return { path, size: rows.length }
}
