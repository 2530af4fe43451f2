# 两地之间的链路中断一段时间后恢复。怎样写情景，见 testbed/drill/scenario/MANUAL.md。
name: link-returns
title: 链路中断后恢复
about: 两个站点之间的链路中断，双方各自继续写消息、发照片、通话。链路恢复后，全部内容到达对方，都只有一份，紧急的在先。

values:
  messages: 300       # that are written at each site while the link is away
  files: 3            # photos that are sent at each site while the link is away
  bursts: 3           # that are spoken at each site while the link is away
  rate: 256000        # of the link, bit/s; 0: as fast as it goes
  bearer: internet    # internet or vsat: by what the sites are tied
  seconds: 25         # that it is away at least: it takes QUIC 15 s to give a link up

sites:
  site 1: {}
  site 2: {}

links:
  link: {between: [site 1, site 2], bearer: $bearer, rate: $rate bit/s, delay: 50ms}

groups:
  指挥: {home: site 1, with: site 2}

people:
  省值班员: {at: site 1, group: 指挥}
  县值班员: {at: site 2, group: 指挥}

timeline:
  - at: 0s
    flash: {at: site 1, to: site 2, group: 指挥, messages: 10}
  - at: 0s
    wait: {for: recordings}
  - at: 0s
    say: 链路中断
    cut: link
  # 最早的消息都是平时级：它们可能还在 QUIC 的缓冲区里，那里不分缓急
  - at: 0s
    write: {at: site 1, group: 指挥, messages: $messages/2, size: 1 kB, urgency: routine}
  - at: 0s
    write: {at: site 2, group: 指挥, messages: $messages/2, size: 1 kB, urgency: routine}
  - at: $seconds/2s
    write: {at: site 1, group: 指挥, messages: $messages/2, size: 1 kB}
  - at: $seconds/2s
    write: {at: site 2, group: 指挥, messages: $messages/2, size: 1 kB}
  - at: $seconds/2s
    photos: {at: site 1, group: 指挥, count: $files, size: 110 kB}
  - at: $seconds/2s
    photos: {at: site 2, group: 指挥, count: $files, size: 110 kB}
  - at: $seconds/2s
    talk: {who: 省值班员, bursts: $bursts}
  - at: $seconds/2s
    talk: {who: 县值班员, bursts: $bursts}
  - at: $seconds s
    check: site 1 says that the other one is cut off
    out of touch: {at: site 1, sites: site 2}
  - at: $seconds s
    check: site 2 says that the other one is cut off
    out of touch: {at: site 2, sites: site 1}
  - at: $seconds s
    say: 链路恢复
    mend: link
  - at: $seconds s
    wait: {for: caught up, limit: 3m}
  - at: $seconds s
    wait: {for: recordings, limit: 3m}
  - at: $seconds s
    heard late: 指挥

figures:
  flash_ms_p50: flash_across_ms_p50
  caught_up_s: caught_up_s
  recordings_s: contents_s
  messages: messages
  lost: lost
  doubled: doubled
  out_of_order: came_out_of_order
  photos: attachments_sent
  photos_arrived: attachments_delivered
  photos_lost: attachments_lost
  bursts: bursts_spoken
  bursts_late: late_bursts_delivered
  bursts_lost: bursts_lost
  bursts_doubled: bursts_doubled

checks:
  lost: at most 0
  doubled: at most 0
  out_of_order: at most 0
  photos_lost: at most 0
  bursts_lost: at most 0
  bursts_doubled: at most 0
