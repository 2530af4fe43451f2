/** Selects a camera: by its ID, or by the side of a phone. */
export interface Which { device?: string; side?: 'environment' | 'user' }

const preferredFormat = { width: { ideal: 1280 }, height: { ideal: 720 }, frameRate: { ideal: 25 } }
/** The errors of browsers that have no such camera. */
const NO_CAMERA_ERRORS = ['OverconstrainedError', 'NotFoundError']

/** Opens a camera: by default a phone's rear one, or any. */
export async function openCamera({ device, side = 'environment' }: Which = {}): Promise<MediaStream> {
  const open = (which: MediaTrackConstraints) => navigator.mediaDevices.getUserMedia({ video: { ...preferredFormat, ...which } })
  if (device) return open({ deviceId: { exact: device } })
  // If the rear camera is only preferred, some phones open the front camera the first time.
  try {
    return await open({ facingMode: { exact: side } })
  } catch (err) {
    if (!NO_CAMERA_ERRORS.includes((err as Error).name)) throw err
  }
  return open({})
}

export const cameras = async (): Promise<MediaDeviceInfo[]> =>
  (await navigator.mediaDevices?.enumerateDevices?.().catch(() => []) ?? []).filter((d) => d.kind === 'videoinput' && d.deviceId)

/** The next camera after a track's: a phone's other side, or the next one at a desk. */
export async function otherCamera(track: MediaStreamTrack): Promise<Which> {
  const { facingMode, deviceId } = track.getSettings()
  if (facingMode) return { side: facingMode === 'user' ? 'environment' : 'user' }
  const all = await cameras()
  return { device: all[(all.findIndex((d) => d.deviceId === deviceId) + 1) % Math.max(1, all.length)]?.deviceId }
}
