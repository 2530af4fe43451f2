// The answer to GET view. county/view.go explains the fields.

interface Words { zh: string; en: string }
type Bearer = 'fibre' | 'mobile' | 'satellite' | 'shortwave' | 'beidou' | 'stick'

interface Machine { id: string; state: 'off' | 'silent' | 'no_quorum' | 'running' | 'leader'; devices?: boolean }
interface Line {
  bearer: Bearer; cut?: boolean; up?: boolean; dead?: boolean; rain?: boolean
  rate?: number; delay_ms?: number; packet?: number; period_s?: number; octets: number; packets?: number; ride?: number
}
interface Place { id: string; name: Words; township?: boolean; machines?: Machine[]; lines?: Line[]; waiting: number }
interface Control { id: string; heading: string; label: Words; on?: boolean; busy?: boolean }
interface Journey {
  id: string; from: string; to: string; text: string; written: string
  tried?: Bearer[][]; by?: Bearer; arrived?: string; entries?: number[]
}
interface View {
  places: Place[]
  radio: { state: 'off' | 'quiet' | 'talks' | 'listens'; sent: number }
  controls: Control[]
  journeys?: Journey[]
  totals: { waiting: number; arrived: number; doubled: number }
  night?: { what: Words; failure?: string }[]
}
