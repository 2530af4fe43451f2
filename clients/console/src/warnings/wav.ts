/** The sample rate in Hz: enough for a telephone, and low enough for a thin link to other sites. */
export const RATE = 8000
/** A recording whose loudest sample is below this is silence. */
const QUIET = 0.01

export const silent = (samples: Float32Array): boolean => samples.every((s) => Math.abs(s) < QUIET)

/** Writes one channel as 16-bit WAV, which the server plays without ffmpeg. */
export function wav(samples: Float32Array): ArrayBuffer {
  // The header has 44 octets.
  const out = new DataView(new ArrayBuffer(44 + 2 * samples.length))
  const text = (offset: number, s: string) => [...s].forEach((c, i) => out.setUint8(offset + i, c.charCodeAt(0)))
  text(0, 'RIFF')
  text(8, 'WAVEfmt ')
  text(36, 'data')
  for (const [offset, n] of [
    [4, out.byteLength - 8], // size of the RIFF chunk
    [16, 16], // size of the fmt chunk
    [24, RATE], // samples per second
    [28, 2 * RATE], // octets per second
    [40, 2 * samples.length], // size of the data chunk
  ]) out.setUint32(offset, n, true)
  for (const [offset, n] of [
    [20, 1], // format: PCM
    [22, 1], // channels
    [32, 2], // octets per sample
    [34, 16], // bits per sample
  ]) out.setUint16(offset, n, true)
  samples.forEach((s, i) => out.setInt16(44 + 2 * i, Math.round(32767 * Math.max(-1, Math.min(1, s))), true))
  return out.buffer
}
