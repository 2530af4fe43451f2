import { save } from '../wire/http'

/**
 * Builds a CSV text that Excel and WPS open correctly. Without the byte order mark they read UTF-8 as GBK. Cells
 * that look like formulas get an apostrophe, so that users' text is never calculated.
 */
export function tableOf(rows: string[][]): string {
  const cell = (v: string) => {
    const safe = /^[\s\uFEFF]*[=+\-@＝＋－＠]/.test(v) || /^[\t\r\n]/.test(v) ? `'${v}` : v
    return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe
  }
  return '\uFEFF' + rows.map((r) => r.map(cell).join(',') + '\r\n').join('')
}

/** Saves a table as a file. */
export function saveTable(name: string, rows: string[][]): void {
  const url = URL.createObjectURL(new Blob([tableOf(rows)], { type: 'text/csv;charset=utf-8' }))
  save(url, `${name.replace(/[\\/:*?"<>|\s]+/g, ' ').trim()}.csv`)
}
