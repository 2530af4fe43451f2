<script setup lang="ts">
import { computed, onUnmounted } from 'vue'
import MarkerSign from '../map/MarkerSign.vue'
import ThreadView from '../messages/ThreadView.vue'
import DeskApps from '../mumble/DeskApps.vue'
import type { Person } from '../people/book'
import { callPerson } from '../people/call'
import { usePeople } from '../people/store'
import { canTalkWith, talkWith } from '../people/talk'
import { tradeOf } from '../people/trades'
import IdentityKeys from '../phone/invite/IdentityKeys.vue'
import { inBook } from '../record/find'
import { useSession } from '../session/store'
import HomeSite from '../sites/HomeSite.vue'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { useVideo } from '../video/store'
import UnitPictures from '../video/UnitPictures.vue'
import PersonFacts from './PersonFacts.vue'
import { useCard } from './store'

/** A person, and every way to reach them. */
const props = defineProps<{ person: Person }>()
const [card, people, session, video] = [useCard(), usePeople(), useSession(), useVideo()]
const unit = computed(() => props.person.number)
const trade = computed(() => tradeOf(props.person))
const films = computed(() => [...video.sources.values()].some((s) => s.unit === unit.value && s.online))
onUnmounted(video.follow())
</script>

<template>
  <header>
    <MarkerSign :icon="trade.icon" :colour="trade.colour" :hollow="!people.isOnline(unit)" />
    <div class="grow">
      <h2>{{ person.name }} <HomeSite :number="unit" /> <small class="dim">{{ person.duty }}</small></h2>
      <small class="dim">{{ person.org.replaceAll('/', ' · ') }}</small>
    </div>
  </header>
  <div class="keypad">
    <button
      class="primary" :disabled="!canTalkWith(unit)" :title="canTalkWith(unit) ? '' : $t('card.no_talk')"
      data-testid="card-talk" @click="attempt(() => talkWith(unit))"
    >
      <Icon name="mic" />{{ $t('card.talk') }}
    </button>
    <button :disabled="unit === session.unit" data-testid="card-call" @click="attempt(() => callPerson(unit))">
      <Icon name="phone" />{{ $t('people.call') }}
    </button>
    <button
      :class="{ on: card.part === 'history' }" :disabled="inBook(unit)" data-testid="card-write"
      @click="card.write(unit)"
    >
      <Icon name="mail" />{{ $t('card.write') }}
    </button>
    <button
      :class="{ on: card.part === 'pictures' }" :disabled="inBook(unit)" data-testid="card-watch"
      @click="card.part = 'pictures'"
    >
      <Icon name="camera" />{{ $t(films ? 'card.live' : 'card.watch') }}
    </button>
    <button :class="{ on: card.part === 'facts' }" @click="card.part = 'facts'">
      <Icon name="person" />{{ $t('card.facts') }}
    </button>
  </div>
  <PersonFacts v-if="card.part === 'facts'" :person="person" />
  <ThreadView v-else-if="card.part === 'history'" :number="unit" untitled />
  <UnitPictures v-else-if="films" :unit="unit" />
  <p v-else class="empty">{{ $t('card.no_picture') }}</p>
  <IdentityKeys v-if="card.part === 'facts'" :key="unit" :unit="unit" @merged="card.open" />
  <DeskApps v-if="card.part === 'facts' && !inBook(unit)" :unit="unit" />
</template>

<style scoped>
header { display: flex; align-items: center; gap: var(--space-2); padding-right: 2rem; }
header .sign { font-size: 1.3rem; } h2 small { font-weight: 400; }
</style>
