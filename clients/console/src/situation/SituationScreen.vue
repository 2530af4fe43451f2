<script setup lang="ts">
import { computed, onUnmounted, ref } from 'vue'
import SiteEmblem from '../frame/SiteEmblem.vue'
import { activities } from '../people/activity'
import { clock, day, now } from '../ui/time'
import { follow, secretOf } from './feed'
import LevelBand from './LevelBand.vue'
import { arrange } from './order'
import ScreenPicture from './pictures/ScreenPicture.vue'
import { useRoom } from './room'
import ScreenMap from './ScreenMap.vue'
import SituationList from './SituationList.vue'
import { detail, lasted, title } from './words'

/** After this time without news the screen says that it has stopped. */
const FROZEN_MS = 8000
/** Titles longer than this get a smaller font. */
const LONG = 13
/** The kinds that carry an exercise's mark. Without one they are real. */
const MARKED = ['alert', 'text', 'incident', 'order', 'warning', 'call']

/**
 * `news`: the latest situation. `heard`: when it arrived. `dark`: why the screen's link is invalid, if it is.
 */
const feed = follow(secretOf(location, localStorage))
onUnmounted(feed.stop)
/** Redraws once a second, however often the clock changes. */
const second = computed(() => Math.floor(now.value / 1000) * 1000)
const { news } = feed
const screen = ref<HTMLElement>()
const room = useRoom(screen, () => news.value)
const board = computed(() => news.value && arrange(news.value, room))
/** The heading counts these too, so that it agrees with the list below. */
const inHand = computed(() => board.value?.verdict.id === 'waiting'
  && board.value.urgent.shown.length + board.value.urgent.more - board.value.verdict.n)
/** Reading `second` only makes this recompute every second. */
const frozen = computed(() => second.value > 0 && performance.now() - feed.heard.value > FROZEN_MS)
const deployed = computed(() => activities.filter((a) => a !== 'standby' && news.value?.activities?.[a]))
const newsAt = computed(() => (news.value ? clock(news.value.time) : ''))
</script>

<template>
  <div v-if="feed.dark.value" class="dark" role="alert" data-testid="dark">
    <h1>{{ $t(`situation.dark.${feed.dark.value}`) }}</h1>
    <p>{{ $t('situation.dark_help') }}</p>
  </div>
  <div v-else ref="screen" class="screen" :class="{ frozen, exercise: news?.exercise }">
    <header :class="frozen ? 'stopped' : board?.verdict.level">
      <div class="site">
        <SiteEmblem />
        <b>{{ news?.site }}</b>
        <span v-if="news?.exercise" class="drill">{{ $t('exercise.banner', { name: news.exercise }) }}</span>
      </div>
      <h1 v-if="frozen" role="alert" data-testid="frozen">{{ newsAt ? $t('situation.frozen', { at: newsAt }) : $t('situation.frozen_short') }}</h1>
      <h1 v-else-if="board" data-testid="verdict">
        {{ $t(`situation.verdict.${board.verdict.id}`, { n: board.verdict.n }) }}<template v-if="inHand">
          <small class="warn">，{{ $t('situation.verdict.handled', { n: inHand }) }}</small>
        </template>
      </h1>
      <time><b>{{ clock(second) }}</b><small>{{ day(second) }} · {{ $t('situation.news', { at: newsAt }) }}</small></time>
    </header>
    <p v-if="news?.real_warnings" class="real-warnings" role="alert" data-testid="exercise-real">
      {{ $t('exercise.real_now', { what: news.real_warnings.join('；') }) }}
    </p>
    <main v-if="board && news" :class="{ pictured: news.places || news.pictures?.length }">
      <LevelBand :news="news" />
      <section class="urgent" data-part="urgent" data-testid="urgent">
        <article v-for="x in board.urgent.shown" :key="x.kind + x.id" :class="[x.kind, x.state]">
          <b v-if="x.exercise" class="drill tag" data-testid="drill">{{ $t('exercise.tag') }}</b>
          <b v-else-if="news?.exercise && MARKED.includes(x.kind)" class="real tag" data-testid="real">
            {{ $t('exercise.real') }}
          </b>
          <div class="what">
            <b class="clock">{{ lasted(x.since, second) }}</b>
            <h2 :class="{ long: title(x).length > LONG }">{{ title(x) }}</h2>
            <p>{{ detail({ ...x, names: x.names?.slice(0, room.names) }) }}</p>
          </div>
        </article>
        <p v-if="board.urgent.more" class="more" data-testid="urgent-more">
          {{ $t('situation.more_of', { what: board.urgent.rest.map(([k, n]) => $t(`situation.count.${k}`, { n })).join('、') }) }}
        </p>
        <div v-if="!board.urgent.shown.length" class="calm">
          <b>✓</b><h2>{{ $t(board.verdict.id === 'well' ? 'situation.verdict.well' : 'situation.no_urgent') }}</h2>
          <p v-if="board.verdict.id === 'well'">{{ $t('situation.well_more') }}</p>
        </div>
      </section>
      <div v-if="news.places || news.pictures?.length" class="middle">
        <ScreenMap v-if="news.places" :warnings="news.warnings" />
        <div v-if="news.pictures?.length" class="pictures">
          <div v-for="source in news.pictures" :key="source.id"><ScreenPicture :source="source" /></div>
        </div>
      </div>
      <aside :class="{ 'few-faults': board.away.shown.length + board.away.more <= 1 }">
        <p v-if="deployed.length" class="deployed" data-testid="deployed">
          <span v-for="a in deployed" :key="a">{{ $t(`people.activity.${a}`) }} <b>{{ news.activities?.[a] }}</b></span>
        </p>
        <SituationList name="away" :list="board.away" :now="second" />
        <SituationList name="decisions" :list="board.decisions" :now="second" />
        <SituationList name="talking" :list="board.talking" :now="second" :in-exercise="!!news?.exercise" />
      </aside>
    </main>
    <p v-else class="calm">{{ $t('situation.loading') }}</p>
  </div>
</template>

<style scoped>
.screen { height: 100vh; display: flex; flex-direction: column; overflow: hidden; }
header {
  flex: none; display: grid; grid-template-columns: 1fr auto 1fr; align-items: center; gap: 1rem; min-height: 3.3rem;
  padding: 0 .7rem;
  border-bottom: .1rem solid var(--line); background: var(--panel); color: var(--text);
}
header.bad { border-color: var(--bad); } header.warn { border-color: var(--wait); } header.good { border-color: var(--talk); }
h1 { font-size: 1.8rem; white-space: nowrap; }
.bad h1 { color: var(--bad); }
.warn h1 { color: var(--wait); }
.good h1 { color: var(--talk); }
.site { display: flex; flex-wrap: wrap; align-items: center; gap: 0 .6rem; min-width: 0; }
.site b { font-size: 1.35rem; }
.drill { background: var(--drill); color: var(--drill-ink); padding: 0 .5rem; font-weight: 700; }
.tag { float: left; margin-right: .4rem; padding: 0 .3rem; }
.real { background: var(--alarm-ink); color: var(--alarm); }
.real-warnings {
  flex: none; margin: 0; padding: 0 .7rem; font-size: 1.2rem; font-weight: 700; background: var(--alarm);
  color: var(--alarm-ink);
}
time { text-align: right; line-height: 1; white-space: nowrap; } time b { display: block; font-size: 1.8rem; }
time small { font-size: .75rem; color: var(--dim); }
.stopped, .stopped small { background: var(--alarm); color: var(--alarm-ink); }
.stopped h1 { font-size: 1.5rem; text-align: center; white-space: normal; max-width: 27rem; }
.frozen main { opacity: .45; }
main {
  flex: 1; min-height: 0; display: grid; grid-template: auto minmax(0, 1fr) / minmax(0, 1fr) 20rem; gap: .4rem;
  padding: .5rem .7rem;
}
.pictured { grid-template-columns: 21rem minmax(0, 1fr) 13rem; }
.urgent, .middle { display: flex; flex-direction: column; gap: .4rem; overflow: hidden; }
.pictures { display: flex; gap: inherit; height: 7rem; } .pictures > div { flex: 1; min-width: 0; position: relative; }
.pictures:only-child { flex: 1; flex-direction: column; }
article {
  flex: none; padding: .35rem .6rem; border-left: .3rem solid var(--wait); border-radius: .3rem;
  background: var(--wait-bg);
}
article.raised, article.late { border-color: var(--alarm-dim); background: var(--alarm); color: var(--alarm-ink); }
article.confirmed { border-color: var(--talk); background: var(--talk-bg); }
.what { overflow-wrap: anywhere; }
h2 { font-size: 1.3rem; }
h2.long, .call h2 { font-size: 1.05rem; }
.what p { margin: .1rem 0 0; line-height: 1.25; }
.call h2, .call p { display: inline; margin-right: .5rem; }
.clock { float: right; margin-left: .5rem; font-size: 1.1rem; line-height: 1.25; }
.more { margin: 0; font-size: 1rem; font-weight: 600; text-align: center; color: var(--wait); }
.calm { margin: auto; padding: 1rem; text-align: center; color: var(--dim); }
.calm b { font-size: 4rem; line-height: 1; color: var(--talk); }
.calm h2 { font-size: 2.2rem; color: var(--text); }
aside { display: flex; flex-direction: column; gap: .4rem; min-width: 0; }
.deployed {
  display: flex; flex-wrap: wrap; gap: 0 .6rem; margin: 0; padding: .35rem .6rem; border-radius: .3rem;
  background: var(--panel);
}
/* Faults get all the room that the other lists leave. */
[data-part=away] { flex: 1; }
[data-part=decisions] { flex: none; max-height: 40%; } .few-faults [data-part=decisions] { max-height: 56%; }
[data-part=talking] { flex: none; height: 4.9rem; }
.dark { height: 100vh; display: grid; place-content: center; text-align: center; gap: 1rem; background: var(--film); color: var(--dim); }
.dark p { font-size: 1.2rem; }
</style>
