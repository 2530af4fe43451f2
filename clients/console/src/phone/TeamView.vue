<script setup lang="ts">
import { computed, onBeforeUnmount, ref, watch } from 'vue'
import { distance, wind as compassPoint } from '../map/geo'
import { useLink } from '../session/link'
import { clock, now } from '../ui/time'
import { all, query } from '../wire/http'
import type { Fix, Presence } from '../wire/types'
import { useAccount } from './account'
import { useAsked } from './asked'
import DrillMark from './DrillMark.vue'
import { useFeed } from './feed'
import { usePlace } from './place'
import { useRadio } from './radio'
import { useRescue } from './rescue'
import { dots, heading, team } from './team'
import { words } from './words'

// Shows the group's members by distance and direction, on a radar-like plot and in a list.
const RELOAD_MS = 20000
const PAGE = 200
const feed = useFeed()
const radio = useRadio()
const rescue = useRescue()
const place = usePlace()
const link = useLink()
const account = useAccount()
/** The orders that somebody hasn't confirmed yet. `away` holds those people's names. */
const orders = computed(() => useAsked().lists.filter((l) => l.away.length))
const people = ref<Presence[]>([])
/** The phone's compass heading, in degrees. */
const facing = ref(0)
const compassOn = ref(false)

const shown = computed(() => radio.helpers ?? radio.helping ?? radio.group)
const wanted = ref(PAGE)
let loadedAt = 0
async function load() {
  loadedAt = Date.now()
  const group = shown.value
  if (!group || !link.up) return
  const members = all<Presence>('/presence' + query({ group, limit: PAGE }), wanted.value)
  const [list, fixes] = await Promise.all([members, all<Fix>('/fixes')]).catch(() => [])
  if (list && group === shown.value) people.value = list
  for (const f of fixes ?? []) feed.fixes.set(f.unit, f) // team members get no events for fixes
}
watch(() => [shown.value, link.up, wanted.value], () => void load(), { immediate: true })
watch(now, () => { if (Date.now() - loadedAt > RELOAD_MS) void load() })

const mates = computed(() => team(people.value, rescue.places, account.unit, place.here, feed.nameOf))
const ring = computed(() => dots(mates.value, compassOn.value ? facing.value : 0))

const events = ['deviceorientationabsolute', 'deviceorientation'] as const
const onOrientation = (e: Event) => { facing.value = heading(e as DeviceOrientationEvent) ?? facing.value }
/** An iPhone needs the user's permission for the compass, and can ask for it only during a click. */
async function toggleCompass() {
  compassOn.value = !compassOn.value
  const ask = (globalThis.DeviceOrientationEvent as unknown as { requestPermission?: () => Promise<string> } | undefined)?.requestPermission
  if (compassOn.value && ask && await ask().catch(() => 'denied') !== 'granted') compassOn.value = false
  for (const e of events) if (compassOn.value) window.addEventListener(e, onOrientation); else window.removeEventListener(e, onOrientation)
}
onBeforeUnmount(() => { for (const e of events) window.removeEventListener(e, onOrientation) })
</script>

<template>
  <div class="team">
    <p v-for="l in orders" :key="l.order.id" class="note" data-testid="unconfirmed">
      <small><DrillMark :drill="!!l.order.exercise" />{{ l.order.order }}</small>
      <b>{{ words.urgent.missing(l.away.length, l.of) }}</b> {{ l.away.join('、') }}
    </p>
    <svg v-if="place.here" viewBox="-120 -120 240 240" role="img" :aria-label="words.team.title">
      <circle r="100" /><circle r="50" />
      <g :transform="`rotate(${compassOn ? -facing : 0})`"><path d="M0-112l7 12h-14z" /></g>
      <circle r="7" class="me" />
      <g v-for="d in ring.dots" :key="d.mate.unit" :transform="`translate(${d.x * 100} ${d.y * 100})`">
        <circle r="6" class="mate" :class="{ off: !d.mate.online }" />
        <text v-if="d.named" :y="d.y < -0.8 ? 20 : -9">{{ d.mate.name }}</text>
      </g>
    </svg>
    <p v-if="place.here" class="dim centre">
      {{ words.team.ring(distance(ring.reach)) }} · <button class="plain" data-testid="compass" @click="toggleCompass">
        {{ compassOn ? words.team.turned : words.team.hint }} ↻
      </button>
    </p>
    <p v-else class="centre">{{ words.team.off_place }}</p>
    <ul data-testid="mates">
      <li v-for="m in mates" :key="m.unit" :class="{ off: !m.online }">
        <b>{{ m.name }}</b><small v-if="!m.online">{{ words.team.off }}</small>
        <span v-if="m.metres !== undefined">
          <b>{{ distance(m.metres) }}</b> {{ words.team.winds[compassPoint(m.bearing!)] }}<small>{{ words.team.at(clock(m.at!).slice(0, 5)) }}</small>
        </span>
        <span v-else class="dim">{{ words.team.unknown }}</span>
      </li>
      <li v-if="!mates.length" class="dim">{{ words.team.none }}</li>
    </ul>
    <button v-if="people.length >= wanted" @click="wanted += PAGE">{{ words.team.more(people.length) }}</button>
  </div>
</template>
