# A Sidekiq job with default settings. As a program, this file pushes jobs.
require 'sidekiq'

def report(event, job, reason = '')
  $stdout.syswrite("#{event} #{job} #{reason}\n")
end

class Run
  include Sidekiq::Worker

  def perform(job)
    report('completed', job)
  end
end

if $PROGRAM_NAME == __FILE__
  (0..).each do |number|
    job = format('%s%07d', ENV.fetch('JOB_PREFIX'), number)
    begin
      Run.perform_async(job)
      report('accepted', job)
    rescue StandardError => e
      report('refused', job, e.inspect)
    end
    sleep(Integer(ENV.fetch('PAUSE_MS')) / 1000.0)
  end
end
