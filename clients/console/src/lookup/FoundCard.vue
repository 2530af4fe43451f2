<script setup lang="ts">
import { useCalls } from '../calls/store'
import { useCard } from '../card/store'
import { aimWhenMade } from '../groups/muster'
import { useMessages } from '../messages/store'
import ThreadView from '../messages/ThreadView.vue'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import type { Found } from './lookup'
import { adopt, groupWith } from './reach'

/** A person of a site below, and the ways to reach them from here. */
const props = defineProps<{ person: Found }>()
const [card, calls, messages, session] = [useCard(), useCalls(), useMessages(), useSession()]
const dial = (digits: string) => attempt(() => calls.place({ digits, real: calls.hasRealAlert(props.person.unit) }))
const call = () => attempt(async () => calls.place({ to: await adopt(props.person) }))
async function write(): Promise<void> {
  const { person } = props
  const unit = await adopt(person)
  if (card.found !== person) return
  card.part = 'history'
  messages.cursorTo = unit
}
</script>

<template>
  <header>
    <h2>{{ person.name }} <small class="dim">{{ person.duty }}</small></h2>
    <small class="dim">{{ [...person.path ?? [], ...person.org?.split('/') ?? []].join(' · ') }}</small>
  </header>
  <div class="row ways">
    <button v-if="person.unit" class="primary" data-testid="card-ring" @click="call">
      <Icon name="phone" /> {{ $t('people.call') }}
    </button>
    <button
      v-for="m in person.mobiles" :key="m" :class="{ primary: !person.unit }" :disabled="!session.has('dial_out')"
      :title="$t('people.mobile', { number: m })" data-testid="card-call" @click="dial(m)"
    >
      <Icon name="phone" /> {{ m }}
    </button>
    <button :disabled="!person.unit" data-testid="card-talk" @click="attempt(() => aimWhenMade(groupWith(person)))">
      <Icon name="mic" /> {{ $t('card.talk') }}
    </button>
    <button
      :class="{ on: card.part === 'history' }" :disabled="!person.unit" data-testid="card-write"
      @click="attempt(write)"
    >
      <Icon name="mail" /> {{ $t('card.write') }}
    </button>
  </div>
  <small v-if="!person.unit" class="warn">
    {{ $t(person.mobiles?.length ? 'lookup.only_mobile' : 'lookup.no_way', { site: person.path?.at(-1) }) }}
  </small>
  <ThreadView v-else-if="card.part === 'history'" :number="person.unit" untitled />
  <small v-else class="dim">{{ $t('lookup.presence_unknown') }}</small>
</template>

<style scoped>
header { padding-right: 2rem; }
h2 small { font-weight: 400; }
.ways { flex-wrap: wrap; }
</style>
