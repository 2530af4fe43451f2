/** Splits rows into parts. An unchanged part keeps the same array, so that it isn't redrawn. */
export function partsOf<T>(rows: readonly T[], step: number, before: readonly (readonly T[])[] = []): readonly (readonly T[])[] {
  return Array.from({ length: Math.ceil(rows.length / step) }, (_, i) => {
    const old = before[i]
    const from = i * step
    const size = Math.min(step, rows.length - from)
    return old?.length === size && old.every((row, k) => row === rows[from + k]) ? old : rows.slice(from, from + size)
  })
}
